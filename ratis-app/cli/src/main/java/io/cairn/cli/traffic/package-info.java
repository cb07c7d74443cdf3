/** Commands for load statistics, request logs and key history. */
@NullMarked
package io.cairn.cli.traffic;

import org.jspecify.annotations.NullMarked;
