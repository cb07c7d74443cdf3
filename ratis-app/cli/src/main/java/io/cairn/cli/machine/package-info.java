/** Commands and queries for the cluster's state machine. */
@NullMarked
package io.cairn.cli.machine;

import org.jspecify.annotations.NullMarked;
