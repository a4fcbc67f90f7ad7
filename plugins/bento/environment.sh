# shellcheck shell=bash
# The settings that build.sh and check.sh share.
export CGO_ENABLED=0 GOFLAGS="${GOFLAGS:-} -trimpath -buildvcs=false -gcflags=all=-dwarf=false"
# No cloud library may look for a metadata address. Google's has no switch, so it gets a host that is no valid address.
export AWS_EC2_METADATA_DISABLED=true SNOWFLAKE_DISABLE_PLATFORM_DETECTION=true AZURE_TOKEN_CREDENTIALS=EnvironmentCredential
export GCE_METADATA_HOST=no:metadata GOOGLE_APPLICATION_CREDENTIALS=/nowhere
# A keyring library would otherwise connect to the session bus, or start one, as it loads.
export DBUS_SESSION_BUS_ADDRESS=disabled:
# Snowflake's driver would otherwise unpack a native library, which this build cannot load.
export SF_DISABLE_MINICORE=true
