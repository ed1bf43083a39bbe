# A wire with latency between two new TAP interfaces. Unlike a TCP relay it delays handshakes too, and unlike netem it needs no kernel
# module. It is in Perl because Node.js has no ioctl. It ends with its standard input.
#
# usage: perl slow-wire.pl INTERFACE INTERFACE DELAY_MS MAX_PACKET_BYTES
use strict;
use warnings;
use POSIX ();

use constant { TUNSETIFF => 0x400454ca, TAP_WITHOUT_HEADER => 0x1002, ETHERNET_HEADER => 14, ARP => 0x0806 };

my ($one, $other, $delay_ms, $max_bytes) = @ARGV;
my $ticks = POSIX::sysconf(POSIX::_SC_CLK_TCK);
sub now { return (POSIX::times())[0] / $ticks }

my @ends = map {
  open(my $end, '+<:raw', '/dev/net/tun') or die "/dev/net/tun: $!";
  my $request = pack('Z16 s x22', $_, TAP_WITHOUT_HEADER);
  ioctl($end, TUNSETIFF, $request) or die "$_: $!";
  $end;
} $one, $other;
syswrite(STDOUT, "ready\n");

my $watched = '';
vec($watched, fileno($_), 1) = 1 for @ends, \*STDIN;
my @travelling;
while (1) {
  while (@travelling && $travelling[0]{due} <= now()) {
    my $arrived = shift @travelling;
    syswrite($arrived->{to}, $arrived->{frame});
  }
  my $wait = @travelling ? POSIX::fmax($travelling[0]{due} - now(), 0.001) : undef;
  next if select(my $readable = $watched, undef, undef, $wait) <= 0;
  exit if vec($readable, fileno(STDIN), 1);
  for my $side (grep { vec($readable, fileno($ends[$_]), 1) } 0, 1) {
    my $bytes = sysread($ends[$side], my $frame, 65536) or next;
    next if $bytes - ETHERNET_HEADER > $max_bytes;
    # On a real path, ARP goes only to the next router.
    if (unpack('x12 n', $frame) == ARP) { syswrite($ends[1 - $side], $frame) }
    else { push @travelling, { due => now() + $delay_ms / 1000, to => $ends[1 - $side], frame => $frame } }
  }
}
