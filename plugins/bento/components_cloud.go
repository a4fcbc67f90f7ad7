//go:build !small

// The components that need the cloud libraries, which take most of the build's time.

package main

import (
	_ "github.com/warpstreamlabs/bento/public/components/aws"
	_ "github.com/warpstreamlabs/bento/public/components/gcp"
	_ "github.com/warpstreamlabs/bento/public/components/sql"
)
