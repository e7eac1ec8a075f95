# The settings of 'make site'. stage.py adds the directories and the navigation, which it derives from docs/README.md.
site_name: quorumlb
strict: true
use_directory_urls: false
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
theme:
  name: material
  # The theme would load its fonts from another host.
  font: false
  features: [content.code.copy, navigation.footer, navigation.prune, search.highlight, toc.integrate]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, toggle: {icon: material/weather-night, name: Dark theme}}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, toggle: {icon: material/weather-sunny, name: Light theme}}
plugins:
  - search:
      # Also splits at brackets, and at dots outside numbers, so that a sysctl is found with or without its prefix.
      # The prefix "net." is dropped, because it would match every heading with "network".
      separator: '\bnet\.|[\s\-,()\[\]]+|\.(?!\d)'
markdown_extensions:
  - pymdownx.highlight
  - pymdownx.saneheaders
  - pymdownx.superfences
  - sane_lists
  - toc:
      permalink: true
      # GitHub's anchors.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
