/** The application's state machine: loads and activates it, runs its queries, and detects when it diverges between peers. */
@NullMarked
package io.cairn.log.application;

import org.jspecify.annotations.NullMarked;
