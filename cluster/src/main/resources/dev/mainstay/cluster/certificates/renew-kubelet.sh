# Renews what this host's kubelet could not renew itself, and restarts it. Standard input: the new client key and certificate as PEM in
# base64, or nothing. $2...: "client", "server" or both.
# Needs: certificates/kubelet input step-lock
take_input "$1"
one_at_a_time
shift
case " $* " in *" client "*) install_kubelet_pair client < <(base64 -d < "$input") ;; esac
case " $* " in *" server "*) discard_kubelet_server_pair ;; esac
reload_kubelet
