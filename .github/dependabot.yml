# One pull request a month for each ecosystem. Major versions of Maven dependencies get their own.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: monthly
    open-pull-requests-limit: 3
    groups:
      # The cluster extends Ratis's internals, so an update needs the cluster's suites.
      ratis:
        patterns: ["org.apache.ratis:*"]
      maven:
        patterns: ["*"]
        exclude-patterns: ["org.apache.ratis:*"]
        update-types: [minor, patch]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]

  # The Redis clients of the application tests.
  - package-ecosystem: npm
    directories:
      - /tests/applications/src/test/resources/bullmq
      - /tests/applications/src/test/resources/node-redis
      - /tests/applications/src/test/resources/rate-limiter-flexible
      - /tests/applications/src/test/resources/search
    schedule:
      interval: monthly
    groups:
      clients:
        patterns: ["*"]
