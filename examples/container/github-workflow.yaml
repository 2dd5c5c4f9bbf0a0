# A workflow for an application that has this repository as the submodule vendor/community_core.
# Not run on GitHub: only actionlint has checked this file, through scripts/lint.
on: push
jobs:
  test:
    runs-on: ubuntu-24.04
    env:
      DATABASE_URL: postgresql://app_owner:development@127.0.0.1/app
    steps:
      - uses: actions/checkout@v7
        with:
          submodules: true
      - run: docker compose -f development.yaml up --build --wait
        working-directory: vendor/community_core/examples/container
      - run: make test # your migrations and tests
