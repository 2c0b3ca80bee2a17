# Starts a session on the source of a move, and prints its certificate.
# Needs: volumes/move/session
open_session
keep_session sleep infinity
