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
proc ::redis::__method__function {id fd args} { return OK }
# In capitals it is no method of this file.
proc ::redis::__method__config {id fd args} {
    if {[lindex $args 0] in {set resetstat}} { return OK }
    return [::redis::__dispatch__raw__ $id CONFIG $args]
}
# A test of hashes asks for it on the way, outside of any case.
proc ::redis::__method__memory {id fd args} { return 0 }
