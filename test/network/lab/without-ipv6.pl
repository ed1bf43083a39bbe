# without-ipv6.pl COMMAND...: runs a command as on a kernel without IPv6, where socket(AF_INET6) fails with EAFNOSUPPORT. See seccomp(2).
use strict;
use POSIX qw(uname EAFNOSUPPORT);
use Socket qw(AF_INET6);

my %calls = (x86_64 => [41, 157], aarch64 => [198, 167]);
my ($socket, $prctl) = @{ $calls{ (uname)[4] } or die "unknown architecture" };
my ($load, $if_equal, $return) = (0x20, 0x15, 0x06);
my ($call_number, $first_argument, $fail, $allow) = (0, 16, 0x50000, 0x7fff0000);
my $filter = pack '(SCCL)*',
  $load,     0, 0, $call_number,
  $if_equal, 0, 3, $socket,
  $load,     0, 0, $first_argument,
  $if_equal, 0, 1, AF_INET6,
  $return,   0, 0, $fail | EAFNOSUPPORT,
  $return,   0, 0, $allow;
my $program = pack 'Sx6P', length($filter) / 8, $filter;
my ($set_seccomp, $mode_filter) = (22, 2);
syscall($prctl, $set_seccomp, $mode_filter, $program) == 0 or die "prctl: $!";
exec @ARGV or die "exec: $!";
