apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
clusterDNS: [10.99.0.1]
clusterDomain: cluster.local
cgroupDriver: cgroupfs
makeIPTablesUtilChains: false
runtimeRequestTimeout: 10m # the guest is emulated
syncFrequency: 20s # a changed secret reaches the pods sooner
authentication: # only the control plane's network namespace reaches the guest
  anonymous:
    enabled: true
  webhook:
    enabled: false
authorization:
  mode: AlwaysAllow
