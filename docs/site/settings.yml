# The settings of Zensical. build.py adds the menu, and makes the folder of pages.
site_name: StemeDB
site_description: A replicated database of signed claims that may contradict each other
docs_dir: pages
site_dir: html
theme:
  font: false # so that pages load nothing from other sites
  features: [content.code.copy, navigation.footer, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}
markdown_extensions:
  - tables
  - pymdownx.highlight
  - pymdownx.superfences
  - toc: {permalink: true}
validation: {invalid_links: true, invalid_link_anchors: true}
