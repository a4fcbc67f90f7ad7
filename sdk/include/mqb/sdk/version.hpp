// The release of mqbridge that this SDK belongs to. CMake, the program and the bundled plugins take their version from here.
#pragma once

#define MQB_SDK_VERSION "0.6.0"
