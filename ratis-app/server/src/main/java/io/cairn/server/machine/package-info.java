/** The application's state machine: loads and activates it, serves clients' commands and queries, and detects when it diverges between peers. */
@NullMarked
package io.cairn.server.machine;

import org.jspecify.annotations.NullMarked;
