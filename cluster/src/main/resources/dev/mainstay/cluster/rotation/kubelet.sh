# Replaces the certificates of this node's kubelet, and restarts it. The restart also gives every pod a new service account token.
# Standard input: "client PAIR" and optionally "server PAIR", with each key and certificate as PEM in base64. $2: the generation of their CA.
# Needs: certificates/kubelet input rotation/change step-lock
take_input "$1"
one_at_a_time
record kubelet "to-$2"
while read -r kind pair; do install_kubelet_pair "$kind" < <(base64 -d <<< "$pair"); done < "$input"
reload_kubelet
record kubelet "$2"
