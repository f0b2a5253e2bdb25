# Argo CD health checks. Without them, Argo CD considers these resources healthy
# as soon as they are applied.
#
#   kubectl patch configmap argocd-cm -n argocd --patch-file examples/argocd/argocd-cm.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
  namespace: argocd
data:
  # With label tracking, Argo CD would prune resources that inherit the label from a
  # claim or Composition.
  application.resourceTrackingMethod: annotation

  resource.customizations.health.finops.stakater.com_Subscription: &health |
    -- A failed reconcile takes precedence over older conditions, and deactivation
    -- takes precedence over readiness.
    local conditions = {}
    if obj.status ~= nil and obj.status.conditions ~= nil then
      for _, c in ipairs(obj.status.conditions) do
        conditions[c.type] = c
      end
    end

    local function is(kind, status)
      return conditions[kind] ~= nil and conditions[kind].status == status
    end

    local function answer(status, c, fallback)
      local message = fallback
      if c ~= nil then
        message = c.reason
        if c.message ~= nil and c.message ~= "" then
          message = message .. ": " .. c.message
        end
      end
      return {status = status, message = message}
    end

    -- Reasons that require user action.
    local lasting = {
      CircularDependencyDetected = true,
      CreditBelowDrawn = true,
      CustomRateInvalid = true,
      CustomRateMissing = true,
      EndDateReached = true,
      InvalidMonthlyTerms = true,
      InvalidQuery = true,
      InvalidResult = true,
      InvalidSpec = true,
      LabelMissing = true,
      NoValidProviderOption = true,
      NotScheduled = true,
      OpenCostResourceNotFound = true,
      ParentSubscriptionDeactivated = true,
      PricebookParseFailed = true,
      PrometheusNotConfigured = true,
      RestoreUnconfirmed = true,
      SyncFailed = true,
      TargetIsSelfReference = true,
      TooManyMeters = true,
    }

    local synced, ready = conditions["Synced"], conditions["Ready"]
    if is("Synced", "False") then
      if synced.reason == "ReconcilePaused" then
        return answer("Suspended", synced)
      end
      return answer("Degraded", synced)
    end
    if obj.kind == "Subscription" and is("Active", "False") then
      return answer("Suspended", conditions["Active"])
    end
    if is("ChargesParked", "True") then
      return answer("Degraded", conditions["ChargesParked"])
    end
    -- A sync must not wait for a start date.
    if is("Ready", "False") and obj.spec ~= nil and obj.spec.startsAt ~= nil
        and (ready.reason == "NotStarted" or ready.reason == "ParentSubscriptionNotReady") then
      return answer("Healthy", ready)
    end
    if is("NamespaceConflict", "True") then
      return answer("Degraded", conditions["NamespaceConflict"])
    end
    if ready == nil then
      return answer("Progressing", nil, "not reconciled yet")
    end
    if ready.observedGeneration ~= nil and obj.metadata.generation ~= nil and ready.observedGeneration < obj.metadata.generation then
      return answer("Progressing", nil, "the latest generation has not been reconciled yet")
    end
    if ready.status ~= "True" then
      if lasting[ready.reason] then
        return answer("Degraded", ready)
      end
      return answer("Progressing", ready)
    end
    if synced == nil then
      return answer("Progressing", nil, "not reconciled yet")
    end
    if obj.kind == "CostJob" and (obj.status.lastExecutionStatus == "Failed" or obj.status.lastExecutionStatus == "Error") then
      return {status = "Degraded", message = "the last run failed"}
    end
    if is("Recovered", "False") then
      return answer("Degraded", conditions["Recovered"])
    end
    if is("Covered", "False") then
      -- A set may skip namespaces, and keep Subscriptions that it no longer describes.
      local covered = conditions["Covered"]
      for _, e in ipairs(obj.status.exceptions or {}) do
        if e.reason == "NotActive" or e.reason == "MeteredTwice" then
          return answer("Degraded", e)
        end
      end
      return answer(covered.reason == "SubscriptionsPending" and "Progressing" or "Healthy", covered)
    end
    return answer("Healthy", ready)
  resource.customizations.health.finops.stakater.com_Offering: *health
  resource.customizations.health.finops.stakater.com_PriceBook: *health
  resource.customizations.health.finops.stakater.com_CostJob: *health
  resource.customizations.health.finops.stakater.com_CustomMeter: *health
  resource.customizations.health.finops.stakater.com_FinOpsProvider: *health
  resource.customizations.health.finops.stakater.com_BillingAccount: *health
  resource.customizations.health.finops.stakater.com_SubscriptionSet: *health
  resource.customizations.health.finops.stakater.com_SharedCost: *health

  # The example Tenant. Add your own composite resources here.
  resource.customizations.health.platform.example.org_Tenant: *health
  resource.customizations.health.platform.example.org_Customer: *health
