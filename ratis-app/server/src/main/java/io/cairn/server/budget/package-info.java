/**
 * The memory and disk budgets for client connections, and fair queueing when a budget is exhausted. Start with
 * {@link io.cairn.server.budget.Budget}.
 */
@NullMarked
package io.cairn.server.budget;

import org.jspecify.annotations.NullMarked;
