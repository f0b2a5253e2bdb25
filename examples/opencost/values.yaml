# Values for the OpenCost Helm chart. See docs/operations/opencost.md.
extraVolumes:
  - name: finops-pricing
    configMap:
      name: finops-operator-custom-pricing-configs
      optional: true # The controller creates it when the first PriceBook is active.
opencost:
  customPricing:
    enabled: false # It would set a second CONFIG_PATH.
  exporter:
    extraVolumeMounts:
      - name: finops-pricing
        mountPath: /etc/finops-pricing
        readOnly: true
    extraEnv:
      CONFIG_PATH: /etc/finops-pricing/
      # Without this, OpenCost on AWS, GCP or Azure uses that cloud's prices.
      USE_CUSTOM_PROVIDER: "true"
    prometheusDataSource:
      # A pod that runs between two samples is not billed. The default is 300.
      queryResolutionSeconds: 60
