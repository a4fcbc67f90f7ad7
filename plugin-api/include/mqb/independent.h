/* independent.h: a flag of a send's outcome, for publishers that promise ORDERED_RETRY. */
#ifndef MQB_INDEPENDENT_H
#define MQB_INDEPENDENT_H

/* In mqb_outcome.flags, beside AGAIN: the result is the same if later messages arrive before this one. Unless its route asks for
   order, the host may then retry it apart and continue with the others. Earlier hosts ignore the flag. */
enum { MQB_INDEPENDENT = 2 };

#endif
