apiVersion: v2
name: provider-finops
description: Bills the tenants of a Kubernetes platform from OpenCost usage and subscription fees.
type: application
version: 0.1.0
appVersion: v0.1.0
kubeVersion: ">=1.30.0-0"
home: https://github.com/provider-finops/provider-finops
keywords: [finops, billing, chargeback, opencost]
