package remote

// watchScript answers queries about a node, one per line, until its standard input is closed.
// It uses shell builtins (dash, bash, busybox), so a query starts no process. The exception
// is `open`, which starts two processes, once per log file.
//
// A response consists of data lines prefixed with "=", followed by "same" or "new". The script
// compares the data that it reads with the state that it saved for the same number N:
//
//	file N PATH         reports whether a small file's content, or its absence, is "same" or "new"
//	open N OFFSET PATH  opens a log as descriptor N at OFFSET; prints its device, inode and size
//	more N PATH         prints the lines appended since the last read and "same"; "new" means that
//	                    the file was replaced or truncated, or that there are too many lines
//	find - PATH         prints the Java processes that run Kafka with this properties file
//	born PID            prints the state and start time of a process
//	java                prints the state, start time and cgroups of each Java process; "new" means
//	                    that other users' processes are hidden
const watchScript = begin + `nl='
'
text() { # v: + and the content, - for no file, ? for what cannot be told
	v=-
	[ -e "$1" ] || return 0
	v='?'
	[ -f "$1" ] || return 0
	v=+ c=0
	while [ $c -lt 2000 ] && IFS= read -r l; do
		v=$v$l$nl
		c=$((c+1))
	done <"$1" || { v='?'; return 0; }
	if [ $c -lt 2000 ] && [ ${#v} -lt 65536 ]; then v=$v$l; else v='?'; fi
}
top() { # t: the first lines, which carry a time: a log that was cut has others
	t='?'; l=
	{ IFS= read -r t; IFS= read -r l; } <"$1"
	t=$t$nl$l
}
born() { # the folder of a process: prints its state and start time behind $2
	IFS= read -r l <"$1/stat" || return 1
	b=$2
	set -f; set -- ${l##*) }; set +f
	echo "=$b$1 ${20}"
}
while IFS=' ' read -r q n p; do
	a=new
	case $q in
	file)
		text "$p"
		eval "o=\$f$n f$n=\$v"
		if [ "$v" != '?' ] && [ "$v" = "$o" ]; then a=same; fi ;;
	open)
		k=${p%% *} p=${p#* }
		if [ -f "$p" ] && command eval "exec $n<\"\$p\""; then
			dd bs=1 skip="$k" count=0 <&$n
			top "$p"
			eval "h$n=\$t b$n="
			stat -L -c '=%d %i %s' /proc/self/fd/$n </dev/null && a=same
		fi ;;
	more)
		top "$p"
		eval "o=\$h$n b=\$b$n"
		if [ "$t" = "$o" ] && [ "$p" -ef /proc/self/fd/$n ] && [ ${#b} -lt 65536 ]; then
			a=same c=0
			while [ $c -lt 300 ]; do
				IFS= read -r l <&$n || { b=$b$l; break; }
				printf '%s\n' "=$b$l"
				b= c=$((c+1))
			done
			[ $c -lt 300 ] || a=new # a shell reads slowly
			eval "b$n=\$b"
		fi ;;
	find)
		for d in /proc/[0-9]*; do
			l=
			IFS= read -r l <$d/comm
			[ "$l" = java ] || continue
			IFS= read -r l <$d/cmdline # without the NUL bytes between the arguments
			case $l in *Kafka"$p"|*Kafka"$p"--*) echo "=${d#/proc/}" ;; esac
		done
		a=same ;;
	born)
		born /proc/$n '' && a=same ;;
	java)
		if IFS= read -r l </proc/1/comm; then
			for d in /proc/[0-9]*; do
				l=
				IFS= read -r l <$d/comm
				[ "$l" = java ] && born $d "${d#/proc/} " || continue
				while IFS= read -r l; do printf '%s\n' "=$l"; done <$d/cgroup
			done
			a=same
		fi ;;
	esac
	echo $a
done 2>/dev/null`
