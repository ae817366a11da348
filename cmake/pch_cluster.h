// What is read again and again above a cluster: all that one consists of, and a session around it.
#pragma once
#include "cmake/pch.h"
#include "harness/host/session/session.h"
