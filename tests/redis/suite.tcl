# What Redis' own tests do before each unit and a region refuses (docs/redis.md), done otherwise:
# keys are deleted one by one, and settings stay as they are. Added to their client.

proc ::redis::__method__flushall {id fd args} {
    set cursor 0
    while 1 {
        lassign [::redis::__dispatch__raw__ $id scan [list $cursor count 1000]] cursor keys
        if {[llength $keys] > 0} { ::redis::__dispatch__raw__ $id del $keys }
        if {$cursor eq 0} { return OK }
    }
}
proc ::redis::__method__flushdb {id fd args} { ::redis::__method__flushall $id $fd }
# A home has the real commands.
if {$::env(MERIDIAN_IN_HOME)} {
    rename ::redis::__method__flushall {}
    rename ::redis::__method__flushdb {}
}
proc ::redis::__method__function {id fd args} { return OK }
# In capitals it is no method of this file.
proc ::redis::__method__config {id fd args} {
    if {[lindex $args 0] in {set resetstat}} { return OK }
    return [::redis::__dispatch__raw__ $id CONFIG $args]
}

# With several ports each command goes to the next node. A connection that has a state of its own stays
# where it is: from WATCH or MULTI to EXEC, and while it speaks RESP3 or sends without waiting.
rename ::redis::__dispatch__raw__ ::redis::dispatch_here
proc ::redis::__dispatch__raw__ {id method argv} {
    upvar #0 ::redis::others($id) others ::redis::stays($id) stays
    if {![info exists others]} {
        set others {}
        set stays 0
        foreach port [lrange [split $::env(MERIDIAN_PORTS) ,] 1 end] {
            lappend others [socket 127.0.0.1 $port]
            fconfigure [lindex $others end] -translation binary
        }
    }
    set name [string tolower $method]
    if {$name in {watch multi} || ($name eq "hello" && $argv ne 2)} { set stays 1 }
    set is_command [expr {[info command ::redis::__method__$method] eq {} && $name ne "hello"}]
    if {$is_command && !$stays && !$::redis::deferred($id)} {
        set others [lassign [list {*}$others $::redis::fd($id)] ::redis::fd($id)]
    }
    if {$name in {exec discard} || ($name eq "hello" && $argv eq 2)} { set stays 0 }
    ::redis::dispatch_here $id $method $argv
}
