#!/bin/bash
# A one-node Slurm, for namespaces of its own: slurm.sh ROOT STATE. ROOT has Debian's unpacked packages.
# The node has its own /dev/shm, and no network but loopback. There is no authentication.
set -e
root=$1 state=$2
ip link set lo up
ip address add 127.0.0.2/8 dev lo # getaddrinfo wants a second address.
hostname localhost
mount -t tmpfs none /dev/shm
mkdir "$state"/{control,spool}
cat >"$SLURM_CONF" <<END
ClusterName=test
SlurmctldHost=localhost(127.0.0.1)
AuthType=auth/none
CredType=cred/none
PluginDir=$root/usr/lib/$(uname -m)-linux-gnu/slurm-wlm
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
MpiDefault=none
MailProg=/bin/true
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SlurmdParameters=config_overrides
StateSaveLocation=$state/control
SlurmdSpoolDir=$state/spool
SlurmctldPidFile=$state/control.pid
SlurmdPidFile=$state/node.pid
NodeName=localhost NodeAddr=127.0.0.1 CPUs=4
PartitionName=all Nodes=ALL Default=YES State=UP
END
echo CgroupPlugin=cgroup/v1 >"$state/cgroup.conf" # These plugins use none, and v2 would ask for systemd.
"$root/usr/sbin/slurmctld-wlm" -D -i >"$state/control.log" 2>&1 &
"$root/usr/sbin/slurmd-wlm" -D -d "$root/usr/sbin/slurmstepd-wlm" >"$state/node.log" 2>&1 &
cat
