/** Monitors free disk space and keeps the log from running out of it. */
@NullMarked
package io.cairn.log.disk;

import org.jspecify.annotations.NullMarked;
