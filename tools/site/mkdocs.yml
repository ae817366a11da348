# build.py copies this file next to the pages that it has prepared.
site_name: Wavetank
use_directory_urls: false
not_in_nav: |
  /contents.md
  /source/

theme:
  name: material
  font: false  # It would come from the network.
  icon:
    logo: material/waves
  features: [content.code.copy, content.tabs.link, navigation.tabs, navigation.footer, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: blue grey, accent: cyan}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: blue grey, accent: cyan}

plugins:
  - search:
      separator: '[\s\-,:!=\[\]()"`/]+|\.(?!\d)'
  - offline

extra:
  # The offline plug-in would fetch a script of this name.
  polyfills: [iframe-worker.js]

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - pymdownx.tabbed: {alternate_style: true}
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}  # These are GitHub's anchors.

nav:
  - Start:
      - Overview: index.md
      - C++ and C: cpp.md
      - Python: python.md
      - Java: java.md
      - Node: node.md
      - Go: go.md
      - The program and other languages: any-language.md
      - macOS, Windows and the browser: wasm.md
      - The container image: container.md
      - Migrating: migrating.md
  - Writing tests:
      - The embedded library: embedding.md
      - Fixtures: fixtures.md
      - Faults: faults.md
      - The clock: clock.md
      - Transactions: transactions.md
      - Replication: replication.md
      - The controller quorum: quorum.md
      - Shared storage: storage.md
      - Share groups: share-groups.md
      - Streams groups: streams-groups.md
      - The schema registry: schemas.md
      - Security: security.md
      - Configuration: configuration.md
      - Timelines and recordings: recordings.md
      - Loading, dumping and resuming: data.md
      - The control API: control-api.md
  - Finding bugs:
      - Choosing a method: choosing.md
      - Exploring faults: explore.md
      - Campaigns in C++: campaigns.md
      - Campaigns on unchanged programs: processes.md
      - Campaigns on librdkafka code: rdkafka.md
      - Scenarios: scenarios.md
      - Fuzzing: fuzzing.md
      - The history checker: history-checker.md
  - Compatibility:
      - Kafka: kafka.md
      - Pulsar: pulsar.md
      - Pulsar schemas: pulsar-schemas.md
      - Both protocols on one topic: interoperability.md
      - What is missing or differs: differences.md
      - Known client defects: client-defects.md
      - Client test suites: clients.md
  - Reference:
      - Command line: reference/cli.md
      - Options: reference/options.md
      - Methods: reference/methods.md
      - Commands: reference/commands.md
      - Fault points: reference/fault-points.md
      - Kafka's configs: reference/kafka-configs.md
      - Pulsar's settings: reference/pulsar-settings.md
      - The format of dumps and seed files: reference/dump-format.md
      - Processes: reference/processes.md
      - Limits: reference/limits.md
      - Control functions: control-functions.md
      - Glossary: glossary.md
  - The project:
      - Architecture: architecture.md
      - Design reasons: design-reasons.md
      - Contributing: contributing.md
      - Checks: checks.md
      - Benchmarks: benchmarks.md
      - Bug bank: bug-bank.md
      - Releases: releases.md
      - Changelog: changelog.md
  - Playground: playground.md
