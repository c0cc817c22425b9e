# The manual as a site; docs/README.md has the commands. pages.py supplies the pages and the navigation.
site_name: LogKV
docs_dir: assets
site_dir: ../target/site
watch: [../docs]
hooks: [pages.py, javadoc.py]
use_directory_urls: false
strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
theme:
  name: material
  font: false # would load from another host
  icon:
    logo: material/database
  features: [navigation.tabs, navigation.sections, navigation.footer, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}
extra_css: [manual.css]
extra_javascript: [search.js]
plugins:
  - search:
      separator: '[\s\-,:;=\[\]()"/.†]+'
markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # as on GitHub
