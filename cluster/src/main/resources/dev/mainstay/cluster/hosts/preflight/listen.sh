# Listens on ports that other hosts will try, for at most half a minute: "tcp/6443", "udp/8472". What is taken is left to who has
# it. Says "listener PID PORT ..." with those that it has, once they can be tried; "no-listener" where nothing here can listen.
# Debian's and SUSE's systems have perl in any case, Red Hat's Python, sometimes for themselves alone.
for python in python3 /usr/libexec/platform-python; do ! command -v $python > /dev/null || break; done
if perl -MIO::Select -MIO::Socket::INET -e 1 2> /dev/null; then
  perl - "$@" <<'EOF'
use strict;
use IO::Select;
use IO::Socket::INET;
# for both IP families where the host has both
my $both = eval { require IO::Socket::IP; 1 };
my $sockets = IO::Select->new;
my @ports;
for (@ARGV) {
  my ($protocol, $port) = split m{/};
  my @how = (Proto => $protocol, LocalPort => $port, $protocol eq 'tcp' ? (Listen => 64, ReuseAddr => 1) : ());
  my $socket = ($both && IO::Socket::IP->new(LocalHost => '::', V6Only => 0, @how)) || IO::Socket::INET->new(@how);
  next unless $socket;
  $sockets->add($socket);
  push @ports, $_;
}
my $child = fork;
defined $child or die "cannot start another process: $!\n";
if ($child) {
  print "listener $child @ports\n";
  exit;
}
open STDIN, '<', '/dev/null';
open STDOUT, '>', '/dev/null';
open STDERR, '>', '/dev/null';
$0 = 'mainstay-listen';
alarm 30;
while (my @ready = $sockets->can_read) {
  for my $socket (@ready) {
    if ($socket->socktype == SOCK_STREAM) {
      my $other = $socket->accept;
      close $other if $other;
    } elsif (defined(my $from = $socket->recv(my $text, 65535))) {
      $socket->send($text, 0, $from);
    }
  }
}
EOF
elif command -v $python > /dev/null; then
  $python - "$@" <<'EOF'
import os, select, signal, socket, sys

sockets, ports = [], []
for name in sys.argv[1:]:
    protocol, port = name.split("/")
    kind = socket.SOCK_STREAM if protocol == "tcp" else socket.SOCK_DGRAM
    # for both IP families where the host has both
    try:
        one = socket.socket(socket.AF_INET6, kind)
        one.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
    except OSError:
        one = socket.socket(socket.AF_INET, kind)
    try:
        if protocol == "tcp":
            one.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        one.bind(("", int(port)))
        if protocol == "tcp":
            one.listen(64)
    except OSError:
        continue
    sockets.append(one)
    ports.append(name)
child = os.fork()
if child:
    print("listener", child, *ports)
    sys.exit()
with open("/proc/self/comm", "w") as comm:
    comm.write("mainstay-listen")
for descriptor in 0, 1, 2:
    os.dup2(os.open("/dev/null", os.O_RDWR), descriptor)
signal.alarm(30)
while True:
    for one in select.select(sockets, [], [])[0]:
        if one.type == socket.SOCK_STREAM:
            one.accept()[0].close()
        else:
            text, sender = one.recvfrom(65535)
            try:
                one.sendto(text, sender)
            except OSError:
                pass
EOF
else
  echo no-listener
fi
