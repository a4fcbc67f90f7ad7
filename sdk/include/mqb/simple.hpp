// The SDK with the bases of an input and an output that handle one message at a time. docs/extend/writing-a-plugin.md is their guide.
#pragma once

#include <mqb/sdk.hpp>
#include <mqb/sdk/simple_input.hpp>
#include <mqb/sdk/simple_output.hpp>
