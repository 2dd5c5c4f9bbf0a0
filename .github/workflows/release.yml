# A tag builds the packages and images, runs README's quick start in each image, and attaches the files to a draft release.
# Publishing that release pushes the same images to the repository's container registry.
# A manual run on a branch only builds and tests, and leaves the files as artifacts of the run.
# Not run on GitHub yet. docs/releasing.md says what has been checked instead.
name: Release

on:
  push:
    tags: ["v*"]
  release:
    types: [published]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  build:
    if: github.event_name != 'release'
    runs-on: ${{ matrix.arch == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        major: [15, 16, 17, 18, 19]
        arch: [amd64, arm64]
    env:
      MAJOR: ${{ matrix.major }}
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Compare the tag with the version
        if: github.ref_type == 'tag'
        run: grep -qxF "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - uses: docker/setup-buildx-action@v4
      - uses: actions/cache@v6
        with:
          path: ${{ runner.temp }}/layers
          key: layers-${{ matrix.major }}-${{ matrix.arch }}-${{ github.sha }}
          restore-keys: layers-${{ matrix.major }}-${{ matrix.arch }}-
      # The Dockerfile calls scripts/setup, scripts/package and scripts/image-files.
      - name: Build the package, and build and start the images
        run: |
          files=$RUNNER_TEMP/files
          version=v$(sed -n 's/^version = "\(.*\)"/\1/p' Cargo.toml)
          build() {
            docker buildx build -f examples/container/Dockerfile --build-arg "PG_MAJOR=$MAJOR" \
              --cache-from "type=local,src=$RUNNER_TEMP/layers" "$@" .
          }
          # Writes the file of a target for a Debian release, loads that file, and sets $image.
          build_image() {
            image=community-core-$1:$MAJOR-$version-$2
            file=$files/${image/:/-}-$ARCH.tar
            build --target "$1" --build-arg "DEBIAN_RELEASE=$2" --tag "$image" --output "type=docker,dest=$file"
            docker load --input "$file"
          }
          build --target package --output "type=local,dest=$files" --cache-to "type=local,dest=$RUNNER_TEMP/layers,mode=max"
          for debian in bookworm trixie; do
            build_image server "$debian"
            pgrx-tests/drivers/test-image "$image"
          done
          # Earlier versions have no extension_control_path.
          if [ "$MAJOR" -ge 18 ]; then
            build_image extension bookworm
            pgrx-tests/drivers/test-image "postgres:$MAJOR-bookworm" "$image"
          fi
      - uses: actions/upload-artifact@v7
        with:
          name: files-${{ matrix.major }}-${{ matrix.arch }}
          path: ${{ runner.temp }}/files

  clients:
    if: github.event_name != 'release'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Build the wheel for Django and the tarball for Node.js
        run: scripts/build-packages
      - uses: actions/upload-artifact@v7
        with:
          name: files-clients
          path: target/packages

  draft:
    if: github.ref_type == 'tag' && github.event_name != 'release'
    needs: [build, clients]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - name: Attach the files and their sums
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sha256sum -- *.deb *.tar *.whl *.tgz >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --draft --verify-tag --notes "See CHANGELOG.md." ./*

  publish:
    if: github.event_name == 'release'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
      REGISTRY: ${{ vars.CONTAINER_REGISTRY }}
    steps:
      - name: Download the images of the release
        run: |
          gh release download "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --pattern '*.tar' --pattern SHA256SUMS
          grep '\.tar$' SHA256SUMS | sha256sum --check
      # community-core-server-17-v1.0.0-trixie-amd64.tar and its twin for arm64 become OWNER/REPOSITORY/server:17-v1.0.0-trixie.
      - name: Push each image for both architectures
        run: |
          docker login "${REGISTRY:?set the repository variable CONTAINER_REGISTRY}" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          for file in community-core-*-amd64.tar; do
            stem=${file%-amd64.tar}
            name=${stem#community-core-}
            name=${name/-/:}
            published=$REGISTRY/${GITHUB_REPOSITORY,,}/$name
            for arch in amd64 arm64; do
              docker load --input "$stem-$arch.tar"
              docker tag "community-core-$name" "$published-$arch"
              docker push "$published-$arch"
              docker image rm "community-core-$name" "$published-$arch"
            done
            docker buildx imagetools create --tag "$published" "$published-amd64" "$published-arm64"
          done
