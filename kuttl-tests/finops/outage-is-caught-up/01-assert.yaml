# The CronJob inherits the controller's collector settings.
apiVersion: kuttl.dev/v1beta1
kind: TestAssert
collectors:
  - type: command
    command: kubectl get finops -A -o yaml
  - type: command
    command: tail -n 60 ${LOGS}/controller.log
resourceRefs:
  - {apiVersion: finops.stakater.com/v1alpha1, kind: CostJob, namespace: finops-operator-system, name: allocations-hourly, ref: job}
  - {apiVersion: batch/v1, kind: CronJob, namespace: finops-operator-system, name: allocations-hourly-cronjob, ref: cron}
assertAll:
  - celExpr: "job.status.lastExecutionStatus == 'Success'"
  - celExpr: "cron.spec.jobTemplate.spec.template.spec.containers[0].env.exists(e, e.name == 'MAX_BACKFILL_HOURS' && e.value == '48')"
  - celExpr: "cron.spec.jobTemplate.spec.template.spec.containers[0].volumeMounts.exists(m, m.mountPath == '/tmp')"
