# Ends the CA rotation on this node, and deletes its copies of the dropped CA keys.
# Needs: rotation/state step-lock
one_at_a_time
# A repair would otherwise restore a dropped CA from one of these backups.
rm -rf /var/lib/mainstay/backup/{certificates,damaged}-* $rotation.part
[ ! -d $rotation ] || mv -T $rotation $rotation.part
rm -rf $rotation.part
