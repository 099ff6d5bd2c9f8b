# .gitlab-ci.yml: a rehearsal on staging, scheduled or manual.
# The runner needs migrator and access to the staging nodes. Use one permanent host with
# the shell executor: the journal and a canceled rehearsal must outlive the job.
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
  script:
    - exec docs/ci/rehearse.sh --then-revert # must be the last command
  after_script:
    - docs/ci/rehearse.sh --wait
  artifacts:
    when: always
    expire_in: 90 days
    paths: [rehearsal/]
    reports:
      junit: rehearsal/junit.xml
