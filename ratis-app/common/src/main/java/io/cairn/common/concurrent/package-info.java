/** Time and threads. Logic that must run in a simulation gets a {@link Clock} and a {@link Scheduler} passed in. */
@NullMarked
package io.cairn.common.concurrent;

import org.jspecify.annotations.NullMarked;
