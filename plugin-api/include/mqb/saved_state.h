/* saved_state.h: a flag by which an output learns that its confirmations have a lasting effect. */
#ifndef MQB_SAVED_STATE_H
#define MQB_SAVED_STATE_H

/* In mqb_create.input_flags: a part of the route, such as a step with a store, saves state while the route runs. A later run may
   then leave out what the output has confirmed, even without MQB_KEEPS_POSITION. Earlier hosts never set the flag. */
enum { MQB_ROUTE_SAVES_STATE = 1048576 };

#endif
