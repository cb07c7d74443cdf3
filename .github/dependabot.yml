version: 2
updates:
  - package-ecosystem: maven
    directories: ["/", "/conf/examples/shop"]
    schedule:
      interval: weekly
    groups:
      libraries:
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directories: ["/", "/.github/toolchain"]
    schedule:
      interval: weekly
