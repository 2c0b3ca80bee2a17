# Stores this worker's recovery token, which is on standard input.
# Needs: certificates/recovery-token files input step-lock
take_input "$1"
one_at_a_time
(umask 077 && cat "$input" > $recovery_token_file.mainstay-new)
replace_file $recovery_token_file
