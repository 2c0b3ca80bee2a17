# Ends the session of a move, which deletes its key.
# Needs: units
stop_units mainstay-volume-move.service
