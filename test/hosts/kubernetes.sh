#!/bin/bash
# kubernetes.sh DIR: runs a Kubernetes cluster of one node, with the images in DIR/*.tar, until its
# standard input is closed. It has its own network, mounts and processes, and no route out.
set -eu
script=$(readlink -f "$0")
cd "$1"
hierarchies="cpu cpuacct cpuset memory devices freezer blkio pids systemd"

if [ "${2:-}" != inside ]; then
	[ -d /sys/fs/cgroup/pids ] || { echo "the kubernetes suite needs cgroup v1" >&2 && exit 1; }
	# The pods run in children of the caller's control groups, and so within its limits.
	groups=()
	for h in $hierarchies; do
		parent=/sys/fs/cgroup/$h$(sed -n "s/^[0-9]*:\(name=\)\?$h://p" /proc/self/cgroup)
		groups+=("$parent/kubernetes-$$")
		mkdir "$parent/kubernetes-$$"
		[ "$h" != cpuset ] || for f in cpuset.cpus cpuset.mems; do cat "$parent/$f" >"$parent/kubernetes-$$/$f"; done
	done
	trap 'find "${groups[@]}" -depth -type d -exec rmdir {} +' EXIT
	(
		for group in "${groups[@]}"; do echo $BASHPID >"$group/cgroup.procs"; done
		echo $BASHPID >namespaces.pid
		exec unshare --net --mount --uts --pid --cgroup --fork --mount-proc --kill-child bash "$script" "$PWD" inside
	)
	exit
fi

mkdir -p lib log cni sysctl
mount --make-rshared /
mount -t tmpfs none /run
mount --bind lib /var/lib
mount --bind log /var/log
mount -t sysfs none /sys
mount -t tmpfs none /sys/fs/cgroup
for h in $hierarchies; do
	mkdir "/sys/fs/cgroup/$h"
	mount -t cgroup -o "${h/systemd/none,name=systemd}" none "/sys/fs/cgroup/$h"
done
# The kubelet would set these for the whole host. It gets plain files that have its values already.
for s in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
	file=sysctl/$(basename "${s%=*}")
	echo "${s#*=}" >"$file"
	[ ! -e "/proc/sys/${s%=*}" ] || mount --bind "$file" "/proc/sys/${s%=*}"
done

node=10.244.0.1
ip link set lo up
ip link add cni0 type bridge
ip link set cni0 address 02:00:00:00:00:01 up
ip addr add $node/24 dev cni0
ip addr add 10.96.0.1/32 dev cni0 # the Service "kubernetes", since there is no kube-proxy
echo '{"cniVersion":"0.4.0","name":"lab","plugins":[{"type":"bridge","bridge":"cni0","isDefaultGateway":true,"ipam":{"type":"host-local","subnet":"10.244.0.0/24"}}]}' >cni/10.conflist
cat >containerd.toml <<E
version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "pause:1"
  restrict_oom_score_adj = true
  disable_apparmor = true
  disable_hugetlb_controller = true
  cni = {bin_dir = "/usr/lib/cni", conf_dir = "$PWD/cni"}
E
cat >kubelet.yaml <<E
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: $node
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
cgroupDriver: cgroupfs
cgroupsPerQOS: false
enforceNodeAllocatable: []
failSwapOn: false
oomScoreAdj: 0
makeIPTablesUtilChains: false
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 1Mi}
clusterDNS: [$node]
clusterDomain: cluster.local
resolvConf: ""
E
export KUBECONFIG=$PWD/kubeconfig
token=$(openssl rand -hex 16)
echo "$token,admin,1,system:masters" >tokens.csv
cat >kubeconfig <<E
apiVersion: v1
kind: Config
current-context: lab
clusters: [{name: lab, cluster: {server: "https://$node", certificate-authority: $PWD/certs/apiserver.crt}}]
users: [{name: admin, user: {token: "$token"}}]
contexts: [{name: lab, context: {cluster: lab, user: admin}}]
E
printf '. {\n bind %s\n kubernetes cluster.local in-addr.arpa {\n  kubeconfig %s lab\n  ttl 1\n }\n}\n' $node "$KUBECONFIG" >Corefile
openssl genrsa -out accounts.key 2048 2>/dev/null

start() { "$@" >"log/$1.log" 2>&1 & }
start containerd --config containerd.toml
start etcd --data-dir etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 --listen-peer-urls http://127.0.0.1:2380
start kube-apiserver --etcd-servers=http://127.0.0.1:2379 --cert-dir=certs --secure-port=443 --advertise-address=$node \
	--service-cluster-ip-range=10.96.0.0/24 --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key \
	--service-account-issuer=https://lab.test --token-auth-file=tokens.csv --authorization-mode=RBAC --kubelet-preferred-address-types=InternalIP
for image in *.tar; do ctr -n k8s.io images import "$image" >/dev/null; done
until kubectl get --raw /readyz >/dev/null 2>&1; do
	[ $SECONDS -lt 180 ] || { tail log/kube-apiserver.log >&2 && exit 1; }
	sleep 1
done
start kube-controller-manager --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0 --service-account-private-key-file=accounts.key --root-ca-file=certs/apiserver.crt
start kube-scheduler --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0
start kubelet --config kubelet.yaml --kubeconfig="$KUBECONFIG" --hostname-override=node --node-ip=$node
start coredns -conf Corefile
echo ready
cat >/dev/null
