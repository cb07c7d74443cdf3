/** Monitors free disk space and keeps the log from running out of it. */
@NullMarked
package io.cairn.consensus.disk;

import org.jspecify.annotations.NullMarked;
