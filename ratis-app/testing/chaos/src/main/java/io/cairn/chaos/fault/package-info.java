/** The faults, and how they are injected. */
@NullMarked
package io.cairn.chaos.fault;

import org.jspecify.annotations.NullMarked;
