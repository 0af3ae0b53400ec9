# Configures the site that `tools/docs.sh` builds. Pages have the same paths as in the repository; hooks.py adds them.
site_name: Raftly
repo_url: !ENV [REPOSITORY_URL, null]
docs_dir: static
site_dir: ../../build/docs
use_directory_urls: false
hooks: [hooks.py]
extra_css: [site.css]
extra_javascript: [search.js]
exclude_docs: /assets/javascripts/lunr/  # the search needs these scripts only for other languages than English

# A broken link, a missing heading, or a page of docs/ that is missing from `nav` fails the build.
strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
not_in_nav: |
  /docs/decisions/*/0*.md
  /*/**/README.md
  /tests/tla/mutations.md

theme:
  name: material
  font: false  # the theme would load its fonts from another server
  logo: web/public/favicon.svg
  favicon: web/public/favicon.svg
  features: [content.code.copy, navigation.sections]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: black}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: black}

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # Gives headings the same anchors as GitHub does, so that a link works in both places.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}

nav:
  - Home: README.md
  - Learn:
      - Tutorial: docs/tutorial.md
      - The lab: docs/lab.md
      - Teach with the lab: docs/teaching.md
      - Test another Raft library: docs/other-libraries.md
  - Write an application:
      - docs/api.md
      - docs/clients.md
      - docs/leases.md
  - Use the library:
      - Guide: docs/library.md
      - Test it in the simulator: docs/simulator.md
  - Operate a cluster:
      - Overview: docs/operations/index.md
      - Install: docs/operations/install.md
      - Run in containers: docs/operations/containers.md
      - Upgrade: docs/operations/upgrade.md
      - Monitor: docs/operations/monitor.md
      - Dashboard: docs/operations/dashboard.md
      - Change members: docs/operations/members.md
      - docs/operations/backup.md
      - docs/operations/disks.md
      - docs/operations/corruption.md
      - docs/operations/networks.md
      - docs/operations/recovery.md
      - docs/operations/copies.md
      - Configuration: docs/configuration.md
      - docs/security.md
      - Messages: docs/messages.md
  - Understand Raftly:
      - docs/architecture.md
      - Fault model: docs/faults.md
      - Identity: docs/identity.md
      - Conformance: docs/conformance.md
      - docs/performance.md
      - docs/formats.md
      - docs/glossary.md
      - Decisions: docs/decisions/index.md
  - API reference: []  # hooks.py lists the public headers here
  - Project:
      - CONTRIBUTING.md
      - CHANGELOG.md
      - docs/original.md
      - docs/release-checks.md
      - Report a vulnerability: SECURITY.md
