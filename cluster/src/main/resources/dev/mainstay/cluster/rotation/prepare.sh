# Stores the CA files of the rotation on this node. Nothing uses them yet. Standard input: the output of files.sh.
# Needs: input rotation/state step-lock
take_input "$1"
one_at_a_time
[ ! -d $rotation ] || exit 0
work=$rotation.part
rm -rf $work
mkdir -m 700 $work
while read -r mode file data; do
  base64 -d <<< "$data" | install -D -m "$mode" /dev/stdin "$work/$file"
done < "$input"
for aspect in trust signer kubelet; do echo old > $work/$aspect; done
sync -f $work
mv -T $work $rotation
