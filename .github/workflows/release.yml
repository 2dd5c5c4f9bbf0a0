# Builds the packages and images of a tag, and attaches them to a draft release. It pushes to no registry.
# A manual run on a branch only builds, and leaves the files as artifacts of the run.
# Not run on GitHub yet: only actionlint has checked this file, through scripts/lint.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  build:
    runs-on: ${{ matrix.arch == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        major: [15, 16, 17, 18]
        arch: [amd64, arm64]
    env:
      MAJOR: ${{ matrix.major }}
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Compare the tag with the version
        if: github.ref_type == 'tag'
        run: grep -qxF "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - uses: docker/setup-buildx-action@v3
      - uses: actions/cache@v4
        with:
          path: ${{ runner.temp }}/layers
          key: layers-${{ matrix.major }}-${{ matrix.arch }}-${{ github.sha }}
          restore-keys: layers-${{ matrix.major }}-${{ matrix.arch }}-
      # The Dockerfile calls scripts/setup, scripts/package and scripts/image-files.
      - name: Build the package and the images
        run: |
          files=$RUNNER_TEMP/files
          version=v$(sed -n 's/^version = "\(.*\)"/\1/p' Cargo.toml)
          build() {
            docker buildx build -f examples/container/Dockerfile --build-arg "PG_MAJOR=$MAJOR" \
              --cache-from "type=local,src=$RUNNER_TEMP/layers" "$@" .
          }
          image() {
            build --target "$1" --tag "community-core-$1:$MAJOR-$version" \
              --output "type=docker,dest=$files/community-core-$1-$MAJOR-$version-$ARCH.tar"
          }
          build --target package --output "type=local,dest=$files" --cache-to "type=local,dest=$RUNNER_TEMP/layers,mode=max"
          image server
          # Earlier versions have no extension_control_path.
          if [ "$MAJOR" -ge 18 ]; then image extension; fi
      - uses: actions/upload-artifact@v4
        with:
          name: files-${{ matrix.major }}-${{ matrix.arch }}
          path: ${{ runner.temp }}/files

  clients:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Build the wheel for Django and the tarball for Node.js
        run: scripts/build-packages
      - uses: actions/upload-artifact@v4
        with:
          name: files-clients
          path: target/packages

  draft:
    if: github.ref_type == 'tag'
    needs: [build, clients]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true
      - name: Attach the files and their sums
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sha256sum -- *.deb *.tar *.whl *.tgz >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --draft --verify-tag --notes "See CHANGELOG.md." ./*
