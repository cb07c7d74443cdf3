/** Clients that send random requests to the cluster under test and record the responses. */
@NullMarked
package io.cairn.chaos.load;

import org.jspecify.annotations.NullMarked;
