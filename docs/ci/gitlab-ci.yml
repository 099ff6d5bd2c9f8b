# .gitlab-ci.yml: a rehearsal on staging, scheduled or manual.
# The runner needs migrator and access to the staging nodes.
rehearse:
  stage: test
  tags: [staging]
  timeout: 6h
  resource_group: staging-rehearsal # one at a time
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
    - when: manual
      allow_failure: true
  variables:
    REHEARSAL_CONFIG: staging.yaml
    REHEARSAL_NAME: staging
    REHEARSAL_DATA: /var/lib/migrator/staging-rehearsal # must persist between jobs
  script:
    - docs/ci/rehearse.sh --then-revert
  artifacts:
    when: always
    expire_in: 90 days
    paths: [rehearsal/]
    reports:
      junit: rehearsal/junit.xml
