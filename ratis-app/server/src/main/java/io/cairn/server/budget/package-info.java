/** Memory and disk budgets for client connections, and fair queueing when they are exhausted. */
@NullMarked
package io.cairn.server.budget;

import org.jspecify.annotations.NullMarked;
