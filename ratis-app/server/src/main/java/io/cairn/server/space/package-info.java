/** The store's size: its quota and alarm, compaction, garbage collection and defragmentation. */
@NullMarked
package io.cairn.server.space;

import org.jspecify.annotations.NullMarked;
