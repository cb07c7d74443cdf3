/** Commands for cluster status and diagnosis. */
@NullMarked
package io.cairn.cli.status;

import org.jspecify.annotations.NullMarked;
