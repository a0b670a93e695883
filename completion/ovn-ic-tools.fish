# Made by `npm run completion`: what bash offers, for fish. Source it, or put it into a directory of $fish_complete_path.

set -g __ovn_ic_tools '# Completion of ovn-ic-nbctl, ovn-ic-sbctl and ovn-ic for bash: source it, or put it into a directory of bash-completion.
# Made by `npm run completion` from the tables of commands and options.

_ovn_ic_nbctl_commands="init show sync ts-add ts-del ts-list tsp-add tsp-set-addr tsp-del tr-add tr-del tr-list trp-add trp-del get-connection del-connection set-connection get-ssl del-ssl set-ssl list find get set add remove clear create destroy wait-until comment"
_ovn_ic_nbctl_options="--db= --no-syslog --no-wait --wait= --dry-run --oneline --timeout= --help --commands --options --leader-only --no-leader-only --version --verbose --log-file --syslog-method= --syslog-target= --private-key= --certificate= --ca-cert= --ssl-protocols= --ssl-ciphers= --ssl-ciphersuites= --ssl-server-name= --bootstrap-ca-cert= --format= --data= --no-headings --pretty --bare --max-column-width= --ssl-check-name --batch= --single-transaction --keep-going --detach --unixctl= --monitor --no-chdir --pidfile --overwrite-pidfile --no-self-confinement"
_ovn_ic_nbctl_command_options="--filter= --may-exist --if-exists --inactivity-probe= --bootstrap --columns= --id= --all"
_ovn_ic_nbctl_valued="--db --wait --timeout -t --syslog-method --syslog-target --private-key -p --certificate -c --ca-cert -C --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --bootstrap-ca-cert --format -f --data -d --max-column-width --batch --unixctl -u --filter --inactivity-probe --columns --id"
_ovn_ic_nbctl_table_commands="list find get set add remove clear create destroy wait-until"
_ovn_ic_nbctl_record_commands="list get set add remove clear destroy wait-until"
_ovn_ic_nbctl_tables="IC_NB_Global Transit_Switch Transit_Switch_Port Transit_Router Transit_Router_Port Connection SSL"
_ovn_ic_nbctl_names="ts-del:1:Transit_Switch tsp-add:1:Transit_Switch tsp-set-addr:1:Transit_Switch_Port tsp-del:1:Transit_Switch_Port tr-del:1:Transit_Router trp-add:1:Transit_Router trp-del:1:Transit_Router_Port"

_ovn_ic_sbctl_commands="init show get-connection del-connection set-connection get-ssl del-ssl set-ssl list find get set add remove clear create destroy wait-until comment"
_ovn_ic_sbctl_options="--db= --no-syslog --dry-run --oneline --timeout= --help --commands --options --leader-only --no-leader-only --version --verbose --log-file --syslog-method= --syslog-target= --private-key= --certificate= --ca-cert= --ssl-protocols= --ssl-ciphers= --ssl-ciphersuites= --ssl-server-name= --bootstrap-ca-cert= --format= --data= --no-headings --pretty --bare --max-column-width= --ssl-check-name --batch= --single-transaction --keep-going --detach --unixctl= --monitor --no-chdir --pidfile --overwrite-pidfile --no-self-confinement"
_ovn_ic_sbctl_command_options="--inactivity-probe= --bootstrap --if-exists --columns= --id= --all"
_ovn_ic_sbctl_valued="--db --timeout -t --syslog-method --syslog-target --private-key -p --certificate -c --ca-cert -C --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --bootstrap-ca-cert --format -f --data -d --max-column-width --batch --unixctl -u --inactivity-probe --columns --id"
_ovn_ic_sbctl_table_commands="list find get set add remove clear create destroy wait-until"
_ovn_ic_sbctl_record_commands="list get set add remove clear destroy wait-until"
_ovn_ic_sbctl_tables="IC_SB_Global Availability_Zone Gateway Encap Datapath_Binding Port_Binding Route Service_Monitor Address_Set Connection SSL"
_ovn_ic_sbctl_names="show:1:Availability_Zone"


# Databases have so many seconds to tell names: then there are none.
_ovn_ic_timeout=${OVN_IC_COMPLETION_TIMEOUT:-0.2}

# Reads the line as the program will get it: bash divides words at = and : too. Sets words, cur (the last of them), value (the
# part of cur that is to be completed) with option, whose value it is, and stem, the part of cur that stays as it is typed.
_ovn_ic_read() {
  local rest=${COMP_LINE:0:COMP_POINT} at blank
  words=() COMPREPLY=()
  for ((at = 0; at <= COMP_CWORD; at++)); do
    blank=${rest%%[![:space:]]*} rest=${rest#"${rest%%[![:space:]]*}"}
    [[ $at -eq 0 || $blank ]] && words+=("")
    if [[ $at -eq $COMP_CWORD ]]; then words[-1]+=$rest; else words[-1]+=${COMP_WORDS[at]} rest=${rest#"${COMP_WORDS[at]}"}; fi
  done
  cur=${words[-1]} value=${words[-1]} prefix="" option=${words[-2]}
  [[ $cur == --*=* ]] && option=${cur%%=*} value=${cur#*=} prefix=${cur%%=*}=
  stem=${cur%"${cur##*["$COMP_WORDBREAKS"]}"}
  # An @ begins the name of a host to bash, and is a part of it.
  stem=${stem%@}
}

# Offers those of the given words that begin as the value does.
_ovn_ic_offer() {
  local word all IFS=$\' \\t\\n\'
  for word in $1; do
    all=$prefix$word
    [[ $word == "$value"* ]] && COMPREPLY+=("${all:${#stem}}")
  done
  # What ends in = or : goes on.
  [[ ${#COMPREPLY[@]} -eq 1 && ${COMPREPLY[0]} == *[=:] ]] && compopt -o nospace
  return 0
}

_ovn_ic_files() {
  local file all
  while read -r file; do
    [[ -d $file ]] && file+=/ && compopt -o nospace
    all=$prefix$file
    COMPREPLY+=("${all:${#stem}}")
  done < <(compgen "$1" -- "$value")
}

# Offers what a command prints, a name a line, if it is quick enough. Whoever may write to the databases chooses these names:
# what a shell would take for more than a word is left out.
_ovn_ic_ask() {
  _ovn_ic_offer "$(timeout "$_ovn_ic_timeout" "$@" 2>/dev/null </dev/null | LC_ALL=C grep -xE \'[A-Za-z0-9_][A-Za-z0-9_.:/@%+,-]*\' | grep -F -e "$value")"
}

# The words from position $2 on are a line of the program $1 (nbctl or sbctl).
_ovn_ic_ctl() {
  local lists=_ovn_ic_$1_ at last=$((${#words[@]} - 1)) command="" position=0 first=yes table="" named reach=() IFS=$\' \\t\\n\'
  local commands=${lists}commands options=${lists}options own=${lists}command_options valued=${lists}valued
  local on_tables=${lists}table_commands on_records=${lists}record_commands tables=${lists}tables names=${lists}names
  for ((at = $2; at < last; at++)); do
    case ${words[at]} in
      --) command="" position=0 first=no ;;
      -*)
        [[ $command ]] && continue
        # By these a server is reached: it is asked for names, too.
        case ${words[at]} in --db | --private-key | --certificate | --ca-cert | -[pcC]) reach+=("${words[@]:at:2}") ;;
          --db=* | --private-key=* | --certificate=* | --ca-cert=* | --ssl-*=* | --no-leader-only) reach+=("${words[at]}") ;; esac
        # Its value is the next word.
        [[ " ${!valued} " == *" ${words[at]} "* ]] && at=$((at + 1)) ;;
      *) if [[ $command ]]; then position=$((position + 1)); else command=${words[at]} position=1; fi
        [[ $position -eq 2 ]] && table=${words[at]} ;;
    esac
  done
  if [[ -z $command ]]; then
    case $option in
      --format | -f) _ovn_ic_offer "table list html csv json"; return ;;
      --data | -d) _ovn_ic_offer "string bare json"; return ;;
      --wait) _ovn_ic_offer "none sb"; return ;;
      --private-key | --certificate | --ca-cert | --bootstrap-ca-cert | --log-file | --batch | --unixctl | --pidfile | -p | -c | -C | -u)
        _ovn_ic_files -f; return ;;
      --db) _ovn_ic_offer "unix: tcp: ssl:"; return ;;
    esac
    if [[ $cur == -* && $first == yes ]]; then _ovn_ic_offer "${!options} ${!own}"
    elif [[ $cur == -* ]]; then _ovn_ic_offer "${!own}"
    else _ovn_ic_offer "${!commands}"
    fi
  elif [[ $cur == -* ]]; then _ovn_ic_offer "--"
  elif [[ $position -eq 1 && " ${!on_tables} " == *" $command "* ]]; then _ovn_ic_offer "${!tables}"
  elif [[ $command == set-ssl ]]; then _ovn_ic_files -f
  else
    [[ $position -eq 2 && " ${!on_records} " == *" $command "* ]] || table=""
    for named in ${!names}; do [[ $named == "$command:$position:"* ]] && table=${named##*:}; done
    # Without --dry-run a line may write, if only the first row of an empty database.
    [[ $table ]] && _ovn_ic_ask "${words[@]:0:$2}" "${reach[@]}" --dry-run --bare --columns=name list "$table"
  fi
}

_ovn_ic_nbctl() {
  local words cur value prefix option stem
  _ovn_ic_read
  _ovn_ic_ctl nbctl 1
}
_ovn_ic_sbctl() {
  local words cur value prefix option stem
  _ovn_ic_read
  _ovn_ic_ctl sbctl 1
}

# Names of a kind from the databases that the rest of the line says, or the config. An option whose value is wanted has none yet.
_ovn_ic_names() {
  local last=$((${#words[@]} - 1))
  [[ -z $prefix && $option == --* ]] && last=$((last - 1))
  _ovn_ic_ask "${words[0]}" completion-names "$1" "${words[@]:2:last-2}"
}

# Several names with commas between.
_ovn_ic_list() {
  [[ $value == *,* ]] && prefix+=${value%,*}, value=${value##*,}
  _ovn_ic_names "$1"
}

# PREFIX@ZONE[/ROUTER]
_ovn_ic_arrival() {
  if [[ $value == *@* ]]; then prefix+=${value%@*}@ value=${value##*@}; _ovn_ic_names zones-and-routers
  else _ovn_ic_names prefixes; compopt -o nospace
  fi
}


# Offers values of the option before the current word; fails if it has none, or none that is known. A value that may be missing comes after a =.
_ovn_ic_value() {
  local equals=${prefix:+=}
  case $option in --pidfile | --log-file | --verbose | --dump-inc-proc-graph) option=$equals$option ;; esac
  case $option in
    --ovnnb-db | --ovnsb-db | --ic-nb-db | --ic-sb-db | -d | -D | -i | -I) _ovn_ic_offer "unix: tcp: ssl:" ;;
    --private-key | --certificate | --ca-cert | --bootstrap-ca-cert | -p | -c | -C | --unixctl | -u | --from | --config | =--pidfile | =--log-file) _ovn_ic_files -f ;;
    --dir | --ovn-root | --schemas | --env | --stop) _ovn_ic_files -d ;;
    --controller) _ovn_ic_offer "none c builtin" ;;
    --check | --skip | --explain) _ovn_ic_offer "IC0101 gateway-missing IC0102 gateway-without-tunnel IC0103 duplicate-encap-ip IC0104 duplicate-gateway-name IC0105 encap-type-mismatch IC0106 gateway-filtered IC0107 gateway-not-registered IC0201 zone-name-missing IC0202 duplicate-zone-name IC0203 zone-renamed IC0204 zone-not-registered IC0205 controller-not-responding IC0206 zone-out-of-date IC0207 zone-empty IC0208 monitor-zone-unknown IC0209 northd-behind IC0210 nb-sb-mismatch IC0211 foreign-ic-database IC0212 transit-switch-missing IC0213 controller-miswired IC0301 switch-name-conflict IC0302 switch-claimed-twice IC0303 switch-unused IC0304 switch-with-vni IC0401 port-without-router IC0402 port-binding-missing IC0403 port-without-gateway IC0404 port-not-bound IC0405 port-on-non-ic-gateway IC0406 port-on-gateway-router IC0407 duplicate-port-name IC0408 duplicate-transit-address IC0409 port-address-mismatch IC0410 port-outside-network IC0411 duplicate-router-port IC0412 port-disabled IC0413 transit-router-port-unbound IC0414 zone-without-port IC0501 filter-entry-invalid IC0502 filter-blocks-all IC0503 filter-blocks-family IC0504 filter-without-effect IC0505 blacklist-ignored IC0506 option-invalid IC0507 filter-entry-too-broad IC0508 all-routes-filtered IC0509 option-unknown IC0510 option-not-boolean IC0601 advertising-off IC0602 learning-off IC0603 default-route-not-learned IC0604 load-balancer-not-learned IC0605 family-without-address IC0606 local-route-preferred IC0607 route-invalid IC0608 duplicate-prefix IC0609 prefix-overlaps IC0610 learned-over-connected IC0611 ecmp-not-used IC0612 default-route-not-advertised IC0613 load-balancer-not-advertised IC0614 dynamic-route-conflict IC0615 origin-unknown IC0616 policy-overrides-route IC0617 route-table-without-learned IC0618 static-route-shadowed IC0619 route-loop IC0620 nexthop-unreachable IC0621 duplicate-external-address IC0622 vip-shadows-learned-route IC0701 learned-route-stale IC0702 remote-chassis-stale IC0703 advertised-route-stale IC0704 gateway-stale IC0705 port-stale IC0706 switch-stale IC0707 router-stale IC0708 datapath-stale IC0801 datapath-keys-limited IC0802 datapath-keys-exhausted IC0803 transit-keys-exhausted IC0804 datapath-key-mismatch IC0805 port-key-mismatch IC0806 key-out-of-range IC0807 transit-keys-low IC0901 schema-old IC0902 server-is-relay IC0903 server-without-quorum IC0904 certificate-invalid IC0905 certificate-expires IC0906 server-not-verified IC0907 server-unreachable IC0908 server-behind IC0909 cluster-id-mismatch IC0910 stale-reported-schema IC0911 conversion-blocked IC0912 known-release-bug gateways zones switches ports filters routes stale keys servers" ;;
    --config) _ovn_ic_files -f ;;
    --private-key) _ovn_ic_files -f ;;
    --certificate) _ovn_ic_files -f ;;
    --ca-cert) _ovn_ic_files -f ;;
    --bootstrap-ca-cert) _ovn_ic_files -f ;;
    --advertise) _ovn_ic_list prefixes ;;
    --learn) _ovn_ic_list prefixes ;;
    --baseline) _ovn_ic_files -f ;;
    --join) _ovn_ic_names zones ;;
    --from) _ovn_ic_files -f ;;
    --zone) _ovn_ic_list zones ;;
    --switch) _ovn_ic_list switches ;;
    --prefix) _ovn_ic_list prefixes ;;
    --source) _ovn_ic_names zones-and-routers ;;
    --to) _ovn_ic_names zones-and-routers ;;
    --except) _ovn_ic_names zones ;;
    --out) _ovn_ic_files -f ;;
    --plan) _ovn_ic_files -f ;;
    --http-token-file) _ovn_ic_files -f ;;
    --compare) _ovn_ic_files -f ;;
    --route) _ovn_ic_arrival ;;
    --port) _ovn_ic_names ports ;;
    --gone) _ovn_ic_names zones ;;
    --since) _ovn_ic_files -f ;;
    --record) _ovn_ic_files -f ;;
    --fail-on) _ovn_ic_offer "info warning error never" ;;
    --log-format) _ovn_ic_offer "text json" ;;
    --syslog-method) _ovn_ic_offer "libc null unix: udp:" ;;
    --ssl-protocols) _ovn_ic_offer "TLSv1.2 TLSv1.3" ;;
    --user) _ovn_ic_files -u ;;
    =--verbose) _ovn_ic_offer "off emer err warn info dbg" ;;
    =--dump-inc-proc-graph) _ovn_ic_offer "availability-zone gateways transit-switches transit-routers port-bindings transit-switch-ports transit-router-ports advertised-routes learned-routes service-monitors address-sets sequence-numbers" ;;
    *) [[ $equals ]] ;;
  esac
}

_ovn_ic_daemon_options="--ovnsb-db= --ovnnb-db= --ic-sb-db= --ic-nb-db= --unixctl= --help --options --version --dump-inc-proc-graph --detach --no-self-confinement --no-chdir --pidfile --overwrite-pidfile --monitor --user= --verbose --log-file --syslog-method= --syslog-target= --private-key= --certificate= --ca-cert= --ssl-protocols= --ssl-ciphers= --ssl-ciphersuites= --ssl-server-name= --bootstrap-ca-cert= --ssl-check-name --max-message-size= --ic-nb-read= --ic-sb-read= --log-format= --metrics-listen= --metrics-host= --http-token-file="

_ovn_ic() {
  local words cur value prefix option stem
  _ovn_ic_read
  if [[ ${#words[@]} -eq 2 && $cur != -?* ]]; then _ovn_ic_offer "az apply attach detach doctor export gather ipam nbctl replay route sandbox sbctl snapshot status sync topology trace wait watch help --help --version"; return; fi
  case ${words[1]} in
    nbctl | sbctl) _ovn_ic_ctl "${words[1]}" 2 ;;
    help) _ovn_ic_offer "az apply attach detach doctor export gather ipam nbctl replay route sandbox sbctl snapshot status sync topology trace wait watch" ;;
    az) _ovn_ic_value || { [[ $cur == -* ]] || { if [[ ${#words[@]} -eq 3 ]]; then _ovn_ic_offer "list safe-to-remove drain decommission rename adopt"; else case ${words[2]} in list) : ;; safe-to-remove) _ovn_ic_names zones ;; drain) _ovn_ic_names zones ;; decommission) _ovn_ic_names zones ;; rename) _ovn_ic_names zones ;; adopt) _ovn_ic_names zones ;; esac; fi; }; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--json --timeout --az --config --ic-nb-db --ic-sb-db --private-key --certificate --ca-cert --bootstrap-ca-cert --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --ssl-check-name --max-message-size --undo --dry-run --yes --force --help"; } ;;
    apply) _ovn_ic_value || { [[ $cur == -* ]] || { _ovn_ic_files -f; }; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--prune --check --dry-run --yes --json --timeout --az --config --ic-nb-db --ic-sb-db --private-key --certificate --ca-cert --bootstrap-ca-cert --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --ssl-check-name --max-message-size --help"; } ;;
    attach) _ovn_ic_value || { [[ $cur == -* ]] || { _ovn_ic_names zones-and-routers,switches; }; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--address --mac --gateway --advertise --learn --tag --router-port --switch-port --no-routes --wait --dry-run --yes --json --timeout --az --config --ic-nb-db --ic-sb-db --private-key --certificate --ca-cert --bootstrap-ca-cert --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --ssl-check-name --max-message-size --help"; } ;;
    detach) _ovn_ic_value || { [[ $cur == -* ]] || { _ovn_ic_names zones-and-routers,switches; }; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--router-port --dry-run --yes --json --timeout --az --config --ic-nb-db --ic-sb-db --private-key --certificate --ca-cert --bootstrap-ca-cert --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --ssl-check-name --max-message-size --help"; } ;;
    doctor) _ovn_ic_value || { [[ $cur == -* ]] || { if [[ ${#words[@]} -eq 3 ]]; then _ovn_ic_offer "mute unmute"; else case ${words[2]} in mute) _ovn_ic_offer "IC0101 IC0102 IC0103 IC0104 IC0105 IC0106 IC0107 IC0201 IC0202 IC0203 IC0204 IC0205 IC0206 IC0207 IC0208 IC0209 IC0210 IC0211 IC0212 IC0213 IC0301 IC0302 IC0303 IC0304 IC0401 IC0402 IC0403 IC0404 IC0405 IC0406 IC0407 IC0408 IC0409 IC0410 IC0411 IC0412 IC0413 IC0414 IC0501 IC0502 IC0503 IC0504 IC0505 IC0506 IC0507 IC0508 IC0509 IC0510 IC0601 IC0602 IC0603 IC0604 IC0605 IC0606 IC0607 IC0608 IC0609 IC0610 IC0611 IC0612 IC0613 IC0614 IC0615 IC0616 IC0617 IC0618 IC0619 IC0620 IC0621 IC0622 IC0701 IC0702 IC0703 IC0704 IC0705 IC0706 IC0707 IC0708 IC0801 IC0802 IC0803 IC0804 IC0805 IC0806 IC0807 IC0901 IC0902 IC0903 IC0904 IC0905 IC0906 IC0907 IC0908 IC0909 IC0910 IC0911 IC0912" ;; unmute) _ovn_ic_offer "IC0101 IC0102 IC0103 IC0104 IC0105 IC0106 IC0107 IC0201 IC0202 IC0203 IC0204 IC0205 IC0206 IC0207 IC0208 IC0209 IC0210 IC0211 IC0212 IC0213 IC0301 IC0302 IC0303 IC0304 IC0401 IC0402 IC0403 IC0404 IC0405 IC0406 IC0407 IC0408 IC0409 IC0410 IC0411 IC0412 IC0413 IC0414 IC0501 IC0502 IC0503 IC0504 IC0505 IC0506 IC0507 IC0508 IC0509 IC0510 IC0601 IC0602 IC0603 IC0604 IC0605 IC0606 IC0607 IC0608 IC0609 IC0610 IC0611 IC0612 IC0613 IC0614 IC0615 IC0616 IC0617 IC0618 IC0619 IC0620 IC0621 IC0622 IC0701 IC0702 IC0703 IC0704 IC0705 IC0706 IC0707 IC0708 IC0801 IC0802 IC0803 IC0804 IC0805 IC0806 IC0807 IC0901 IC0902 IC0903 IC0904 IC0905 IC0906 IC0907 IC0908 IC0909 IC0910 IC0911 IC0912" ;; esac; fi; }; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--check --skip --explain --baseline --if --join --fix --yes --verbose --json --fail-on --from --timeout --az --config --ic-nb-db --ic-sb-db --private-key --certificate --ca-cert --bootstrap-ca-cert --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --ssl-check-name --max-message-size --for --help"; } ;;
    export) _ovn_ic_value || { [[ $cur == -* ]] || :; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--json --from --timeout --az --config --ic-nb-db --ic-sb-db --private-key --certificate --ca-cert --bootstrap-ca-cert --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --ssl-check-name --max-message-size --help"; } ;;
    gather) _ovn_ic_value || { [[ $cur == -* ]] || { _ovn_ic_files -f; }; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--force --timeout --az --config --ic-nb-db --ic-sb-db --private-key --certificate --ca-cert --bootstrap-ca-cert --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --ssl-check-name --max-message-size --help"; } ;;
    ipam) _ovn_ic_value || { [[ $cur == -* ]] || { if [[ ${#words[@]} -eq 3 ]]; then _ovn_ic_offer "next list free"; else case ${words[2]} in next) _ovn_ic_names switches ;; list) _ovn_ic_names switches ;; free) _ovn_ic_names switches ;; esac; fi; }; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--for --dry-run --json --timeout --az --config --ic-nb-db --ic-sb-db --private-key --certificate --ca-cert --bootstrap-ca-cert --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --ssl-check-name --max-message-size --yes --help"; } ;;
    replay) _ovn_ic_value || { [[ $cur == -* ]] || { _ovn_ic_files -f; }; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--since --until --zone --switch --prefix --kind --verbose --json --half-life --help"; } ;;
    route) _ovn_ic_value || { [[ $cur == -* ]] || { if [[ ${#words[@]} -eq 3 ]]; then _ovn_ic_offer "explain list"; else case ${words[2]} in explain) _ovn_ic_names prefixes ;; list) : ;; esac; fi; }; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--source --to --verbose --json --fail-on --from --timeout --az --config --ic-nb-db --ic-sb-db --private-key --certificate --ca-cert --bootstrap-ca-cert --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --ssl-check-name --max-message-size --state --zone --origin --help"; } ;;
    sandbox) _ovn_ic_value || { [[ $cur == -* ]] || :; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--dir --az --controller --routes --example --no-northd --ovn-root --schemas --keep --json --env --stop --help"; } ;;
    snapshot) _ovn_ic_value || { [[ $cur == -* ]] || { if [[ ${#words[@]} -eq 3 ]]; then _ovn_ic_offer "save show diff restore"; else case ${words[2]} in save) _ovn_ic_files -f ;; show) _ovn_ic_files -f ;; diff) _ovn_ic_files -f ;; restore) _ovn_ic_files -f ;; esac; fi; }; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--force --timeout --az --config --ic-nb-db --ic-sb-db --private-key --certificate --ca-cert --bootstrap-ca-cert --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --ssl-check-name --max-message-size --table --report --json --verbose --only --except --dry-run --yes --help"; } ;;
    status) _ovn_ic_value || { [[ $cur == -* ]] || { _ovn_ic_names zones; }; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--verbose --probe --watch --json --fail-on --from --timeout --az --config --ic-nb-db --ic-sb-db --private-key --certificate --ca-cert --bootstrap-ca-cert --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --ssl-check-name --max-message-size --help"; } ;;
    sync) _ovn_ic_value || { [[ $cur == -* ]] || :; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--once --watch --dry-run --out --force --plan --quiet --json --timeout --http --http-token-file --http-host --ovnnb-db --ovnsb-db --ic-nb-db --ic-sb-db --ic-nb-read --ic-sb-read --private-key --certificate --ca-cert --bootstrap-ca-cert --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --ssl-check-name --max-message-size --help"; } ;;
    topology) _ovn_ic_value || { [[ $cur == -* ]] || :; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--format --json --zone --switch --compare --from --timeout --az --config --ic-nb-db --ic-sb-db --private-key --certificate --ca-cert --bootstrap-ca-cert --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --ssl-check-name --max-message-size --help"; } ;;
    trace) _ovn_ic_value || { [[ $cur == -* ]] || { _ovn_ic_names trace-endpoints; }; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--tcp --udp --ovn-trace --verbose --json --fail-on --from --timeout --az --config --ic-nb-db --ic-sb-db --private-key --certificate --ca-cert --bootstrap-ca-cert --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --ssl-check-name --max-message-size --help"; } ;;
    wait) _ovn_ic_value || { [[ $cur == -* ]] || { _ovn_ic_names zones; }; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--all --except --route --port --gone --any --timeout --json --az --config --ic-nb-db --ic-sb-db --private-key --certificate --ca-cert --bootstrap-ca-cert --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --ssl-check-name --max-message-size --help"; } ;;
    watch) _ovn_ic_value || { [[ $cur == -* ]] || :; [[ $cur != -* && ($cur || ${COMPREPLY[0]}) ]] || _ovn_ic_offer "--since --record --max-size --keep --zone --switch --prefix --kind --verbose --json --half-life --az --config --ic-nb-db --ic-sb-db --private-key --certificate --ca-cert --bootstrap-ca-cert --ssl-protocols --ssl-ciphers --ssl-ciphersuites --ssl-server-name --ssl-check-name --max-message-size --help"; } ;;
    -*) [[ $prefix || ${#words[@]} -gt 2 ]] && _ovn_ic_value || _ovn_ic_offer "$_ovn_ic_daemon_options" ;;
  esac
}


# _ovn_ic_print WORD...: prints what is offered for the last word, whole, one a line.
_ovn_ic_print() {
  local COMP_WORDBREAKS=$\' \\t\\n\' COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)) COMP_LINE="$*" COMPREPLY=()
  local COMP_POINT=${#COMP_LINE}
  compopt() { :; }
  case ${1##*/} in ovn-ic-nbctl) _ovn_ic_nbctl ;; ovn-ic-sbctl) _ovn_ic_sbctl ;; *) _ovn_ic ;; esac
  [[ ${COMPREPLY[0]} ]] && printf \'%s\\n\' "${COMPREPLY[@]}"
}

complete -F _ovn_ic_nbctl ovn-ic-nbctl
complete -F _ovn_ic_sbctl ovn-ic-sbctl
complete -F _ovn_ic ovn-ic

_ovn_ic_print "$@"'

for program in ovn-ic ovn-ic-nbctl ovn-ic-sbctl
    complete -c $program -f -a '(bash -c "$__ovn_ic_tools" bash (commandline -opc) (commandline -ct))'
end
