# Writes the drop-ins with the owner's containerd and unit settings. Standard input: one MODE PATH BASE64 per line.
# Needs: input step-lock write-files
take_input "$1"
one_at_a_time
write_files
sync -f /etc
