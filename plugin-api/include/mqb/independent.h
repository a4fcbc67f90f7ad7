/* independent.h: flags of a send's outcome, for publishers that tell a failing message from an outage. */
#ifndef MQB_INDEPENDENT_H
#define MQB_INDEPENDENT_H

/* In mqb_outcome.flags, beside AGAIN: the result is the same if later messages arrive before this one. Unless its route asks for
   order, the host may then retry it apart and continue with the others. Earlier hosts ignore the flag. */
enum { MQB_INDEPENDENT = 2 };

/* In mqb_outcome.flags, beside any result: the message has left during this send and may have arrived. Beside UNSENT, it takes the
   place of UNCERTAIN in an outage, which uses no attempt. Earlier hosts ignore the flag. */
enum { MQB_MAY_HAVE_ARRIVED = 4 };

#endif
