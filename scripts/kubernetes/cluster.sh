# Starts the programs of the private Kubernetes, inside the namespaces of isolation.sh.
# shellcheck shell=bash

# A claim uses up its volume.
readonly volume_count=40

launch() { "$@" </dev/null &>"$state/logs/$1.log" & }

# wait_for PROGRAM COMMAND... repeats the command until it succeeds, or shows the program's log.
wait_for() {
    local deadline=$((SECONDS + 240))
    until "${@:2}" &>/dev/null; do
        if ((SECONDS > deadline)); then
            echo "error: $1 did not start" >&2
            tail "$state/logs/$1.log" >&2
            exit 1
        fi
        sleep 0.25
    done
}

# All programs and the tests share one key and one token.
create_credentials() {
    local token
    token=$(openssl rand -hex 24)
    echo "$token,tester,1,system:masters" >"$state/tokens.csv"
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=api -addext "subjectAltName=IP:$node_address" \
        -keyout "$state/api.key" -out "$state/api.crt" 2>/dev/null
    export KUBECONFIG=$state/kubeconfig KUBECACHEDIR=$state/cache HELM_CACHE_HOME=$state/helm HELM_CONFIG_HOME=$state/helm HELM_DATA_HOME=$state/helm
    {
        kubectl config set-cluster test --server "https://$node_address:6443" --certificate-authority "$state/api.crt"
        kubectl config set-credentials test --token "$token"
        kubectl config set-context test --cluster test --user test
        kubectl config use-context test
    } >/dev/null
}

start_api_server() {
    launch etcd --data-dir /run/etcd --unsafe-no-fsync
    launch kube-apiserver --etcd-servers http://localhost:2379 --advertise-address "$node_address" \
        --service-cluster-ip-range "$service_network" --token-auth-file "$state/tokens.csv" --kubelet-preferred-address-types InternalIP \
        --tls-cert-file "$state/api.crt" --tls-private-key-file "$state/api.key" --service-account-issuer test \
        --service-account-key-file "$state/api.crt" --service-account-signing-key-file "$state/api.key"
}

start_runtime() {
    local image
    mkdir "$state/network"
    cat >"$state/network/pods.conf" <<END
{
  "cniVersion": "1.0.0", "name": "pods", "type": "bridge", "bridge": "pods", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": { "type": "host-local", "subnet": "$pod_network" }
}
END
    cat >"$state/containerd.toml" <<END
version = 2
root = "$state/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt"]

[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/sandbox:1"
# Root in a container may not lower the score.
restrict_oom_score_adj = true

[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "$programs/usr/lib/cni"
conf_dir = "$state/network"
END
    launch containerd --config "$state/containerd.toml"
    wait_for containerd ctr version
    for image in "$state"/images/*.tar; do
        ctr --namespace k8s.io images import "$image" >/dev/null
    done
}

start_controllers() {
    local options=(--kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false)
    launch kube-scheduler "${options[@]}"
    launch kube-controller-manager "${options[@]}" --root-ca-file "$state/api.crt" --service-account-private-key-file "$state/api.key" \
        --flex-volume-plugin-dir "$state/plugins" --pvclaimbinder-sync-period 2s
}

# The node keeps this process's limits and OOM score, and leaves the machine's connection tracking alone.
start_node() {
    local score
    score=$(</proc/self/oom_score_adj)
    cat >"$state/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication:
  anonymous: {enabled: true}
  webhook: {enabled: false}
authorization: {mode: AlwaysAllow}
clusterDNS: [$node_address]
clusterDomain: cluster.local
evictionHard: {memory.available: 64Mi}
failSwapOn: false
imageGCHighThresholdPercent: 100
maxOpenFiles: $(ulimit -Hn)
oomScoreAdj: $score
protectKernelDefaults: true
resolvConf: ""
# A changed Secret reaches its pods after this time, instead of a minute.
syncFrequency: 5s
volumePluginDir: $state/plugins
END
    launch kubelet --config "$state/kubelet.yaml" --kubeconfig "$KUBECONFIG" --node-ip "$node_address" \
        --root-dir "$state/kubelet" --cert-dir "$state/kubelet/certificates"
    wait_for kubelet kubectl get node node
    launch kube-proxy --kubeconfig "$KUBECONFIG" --cluster-cidr "$pod_network" --oom-score-adj "$score" \
        --conntrack-max-per-core 0 --conntrack-tcp-timeout-close-wait 0 --conntrack-tcp-timeout-established 0
}

# It owns the root zone, so that any other name is unknown at once.
start_name_server() {
    cat >"$state/Corefile" <<END
. {
    bind $node_address
    kubernetes cluster.local in-addr.arpa . {
        kubeconfig $KUBECONFIG
    }
}
END
    launch coredns -conf "$state/Corefile"
}

# fsGroup applies to local volumes, and not to a hostPath.
describe_volumes() {
    local number
    cat <<END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: local
  annotations: {storageclass.kubernetes.io/is-default-class: "true"}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
END
    for ((number = 1; number <= volume_count; number++)); do
        mkdir -p "$state/volumes/$number"
        cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$number}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 10Gi}
  local: {path: "$state/volumes/$number"}
  nodeAffinity:
    required:
      nodeSelectorTerms: [matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]]
  storageClassName: local
END
    done
}

is_untainted() { [ -z "$(kubectl get node node --output 'jsonpath={.spec.taints}')" ]; }

start_cluster() {
    create_credentials
    start_api_server
    start_runtime
    wait_for kube-apiserver kubectl get --raw /readyz
    start_controllers
    start_name_server
    start_node
    describe_volumes | kubectl create --validate=false --filename - >/dev/null
    wait_for kubelet kubectl wait node/node --for condition=Ready --timeout 1s
    wait_for kube-controller-manager is_untainted
    wait_for coredns getent hosts kubernetes.default.svc.cluster.local
}
