{{ include "finops.render" (list . "install/controller/10-services.yaml") }}
