# Dependabot proposes newer versions once a month. The Go and Python packages are left out, because the documentation
# reports the results of tests and measurements with their pinned versions.
version: 2
updates:
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule: { interval: monthly }
    groups:
      actions: { patterns: ["*"] }

  - package-ecosystem: docker-compose
    directory: /docker
    schedule: { interval: monthly }
    ignore:
      - dependency-name: raftly # Compose builds this image itself

  # If an update changes the pages, run `tools/web.sh build` and add web/dist to the pull request.
  - package-ecosystem: npm
    directory: /web
    schedule: { interval: monthly }
    groups:
      dashboard: { update-types: [minor, patch] }
