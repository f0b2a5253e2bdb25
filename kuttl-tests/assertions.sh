# Assertions for kuttl test cases:
#
#   apiVersion: kuttl.dev/v1beta1
#   kind: TestAssert
#   commands:
#     - script: . "$ASSERTIONS"; pending web OfferingNotReady
#
# They operate in $NAMESPACE, which kuttl sets, and print the actual state on
# failure. They need only kubectl and a POSIX shell.

# subscription NAME JSONPATH prints a field of a Subscription.
subscription() {
  kubectl get subscriptions.finops.stakater.com "$1" -n "$NAMESPACE" -o "jsonpath=$2"
}

# status_summary NAME prints the conditions, activatedAt and deactivatedAt as ;KEY=VALUE
# entries.
status_summary() {
  subscription "$1" '{range .status.conditions[*]};{.type}={.status}/{.reason}{end};activatedAt={.status.activatedAt};deactivatedAt={.status.deactivatedAt};'
}

# expect NAME PREFIX... checks that each PREFIX starts an entry of the status
# summary. A leading ! negates the check.
expect() {
  object_name=$1
  shift
  actual=$(status_summary "$object_name") || return 1
  for want in "$@"; do
    case $want in
      !*) case $actual in *";${want#!}"*) echo "$object_name: want no ${want#!}, got $actual"; return 1 ;; esac ;;
      *) case $actual in *";$want"*) ;; *) echo "$object_name: want $want, got $actual"; return 1 ;; esac ;;
    esac
  done
}

# pending NAME REASON: a gate fails, and the Subscription never activated.
pending() { expect "$1" "Ready=False/$2;" "activatedAt=;"; }

# billed NAME: the Subscription is active, whether or not it is ready.
billed() { expect_billed "$1"; }

# expect_billed NAME PREFIX... is billed and expect with one call to kubectl.
expect_billed() { expect "$@" "Active=True/" "!activatedAt=;" "deactivatedAt=;"; }

# ready NAME: the Subscription is active, and every gate passes.
ready() { expect_billed "$1" "Ready=True/"; }

# active_not_ready NAME REASON: the Subscription is active, but a gate fails.
active_not_ready() { expect_billed "$1" "Ready=False/$2;"; }

# orphaned NAME: the Subscription is active, but its parent is not.
orphaned() { expect_billed "$1" "Active=True/Orphaned;"; }

# deactivated NAME REASON: the Subscription is permanently deactivated.
deactivated() { expect "$1" "Active=False/$2;" "!deactivatedAt=;"; }

# awaiting_release NAME: the Subscription is deleted, but its charges are not final yet.
awaiting_release() { expect "$1" "Deleting=False/WaitingForCollectionJob;"; }

# released NAME: the Subscription no longer exists.
released() {
  if actual=$(subscription "$1" '{.metadata.uid}' 2>&1); then
    echo "$1: still exists: $(status_summary "$1")"
    return 1
  fi
  case $actual in *NotFound*) ;; *) echo "$actual"; return 1 ;; esac
}

# projected_cost NAME GRANULARITY MICROS checks the projected cost of the hour, day or
# month.
projected_cost() {
  actual=$(subscription "$1" "{.status.costs[?(@.granularity=='$2')].projected}") || return 1
  test "$actual" = "$3" || { echo "$1: want a $2 of $3 micros, got '$actual'"; return 1; }
}

# conditions KIND/NAME TYPE=STATUS/REASON...: an object of any kind has these conditions.
conditions() {
  object_name=$1
  shift
  actual=$(kubectl get "$object_name" -n "$NAMESPACE" -o 'jsonpath={range .status.conditions[*]};{.type}={.status}/{.reason}{end};') || return 1
  for want in "$@"; do
    case $actual in *";$want;"*) ;; *) echo "$object_name: want $want, got $actual"; return 1 ;; esac
  done
}

# has_lines TEXT PATTERN...: each extended regular expression matches a line of TEXT.
has_lines() {
  actual=$1
  shift
  for want in "$@"; do
    printf '%s\n' "$actual" | grep -Eq -- "$want" || { printf 'got:\n%s\nwant: %s\n' "$actual" "$want"; return 1; }
  done
}

# rejected TEXT COMMAND...: the command fails, and its output contains TEXT.
rejected() {
  want_text=$1
  shift
  if output=$("$@" 2>&1); then
    echo "accepted: $*"
    return 1
  fi
  case $output in *"$want_text"*) ;; *) printf 'want: %s\ngot:  %s\n' "$want_text" "$output"; return 1 ;; esac
}

# Deprecated aliases.
held() { pending "$@"; }
objected() { active_not_ready "$@"; }
ended() { deactivated "$@"; }
settling() { awaiting_release "$@"; }
refused() { rejected "$@"; }
facts() { status_summary "$@"; }
projects() { projected_cost "$@"; }
