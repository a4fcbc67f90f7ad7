#!/bin/bash
# start-openssh.sh DIR PORT: an unprivileged OpenSSH that serves only SFTP, to the user bob with the key DIR/private/key.
set -euo pipefail
# shellcheck source=tests/support/common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
programs=$MQB_BROKER_CACHE/openssh
[ -e "$programs/done" ] || die "OpenSSH is missing: run tests/support/install-openssh.sh"
home=$(server_dir daemon)
become daemon
if [ ! -e "$home/key" ]; then
  cp "$programs"/usr/{sbin/sshd,bin/ssh-keygen} "$programs"/usr/lib/*/{libnss_wrapper.so,libwrap.so.0} "$home"
  for key in host_key key; do "${AS_USER[@]}" "$home/ssh-keygen" -q -t ed25519 -N '' -f "$home/$key"; done
  echo "bob:*:$("${AS_USER[@]}" id -u):$("${AS_USER[@]}" id -g)::$home:/bin/sh" >"$home/passwd"
fi
launch "${AS_USER[@]}" env "LD_LIBRARY_PATH=$home" LD_PRELOAD=libnss_wrapper.so "NSS_WRAPPER_PASSWD=$home/passwd" NSS_WRAPPER_GROUP=/etc/group \
  "$home/sshd" -De -f /dev/null -h "$home/host_key" -o PidFile=none -o "ListenAddress=127.0.0.1:$PORT" -o "AuthorizedKeysFile=$home/key.pub" \
  -o StrictModes=no -o PasswordAuthentication=no -o DisableForwarding=yes -o ForceCommand=internal-sftp -o 'Subsystem=sftp internal-sftp'
wait_ready 60 port_open "$PORT"
